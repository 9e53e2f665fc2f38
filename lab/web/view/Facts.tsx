import { useLayoutEffect } from 'preact/hooks'
import type { Details, Fact } from '../../run/details.ts'
import { reasonInMenu } from './picked.tsx'

/** The fields of a message or the state of a node, and the decision that explains them. */
export function Facts({ details: { groups, decision } }: { readonly details: Details }) {
  const why = decision?.why ?? null
  useLayoutEffect(() => {
    reasonInMenu.value = why
    return () => {
      reasonInMenu.value = null
    }
  }, [why])
  return (
    <>
      {decision !== null && (
        <p class="decision" data-testid="decision">
          {decision.text} <span class="because">{decision.why}</span>
        </p>
      )}
      {groups.map(({ title, facts }) => (
        <table key={title} class="facts" data-testid="facts">
          <caption>{title}</caption>
          <tbody>
            {facts.map((fact) => (
              <Row key={fact.name} fact={fact} />
            ))}
            {facts.length === 0 && (
              <tr>
                <td>nothing</td>
              </tr>
            )}
          </tbody>
        </table>
      ))}
    </>
  )
}

function Row({ fact: { name, value, means, columns = [] } }: { readonly fact: Fact }) {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>
        <b>{value}</b>
        {columns.map(([heading, each]) => (
          <span key={heading} class="column">
            <small>{heading}</small> <b>{each}</b>
          </span>
        ))}{' '}
        {means !== '' && <small>({means})</small>}
      </td>
    </tr>
  )
}
