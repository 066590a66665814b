parser grammar Rule;

createRule
    : (K_OR K_REPLACE)? K_RULE word K_AS K_ON (K_SELECT | K_INSERT | K_UPDATE | K_DELETE) K_TO name ruleBody
    ;
ruleBody : (K_WHERE expr)? K_DO (K_ALSO | K_INSTEAD)? (K_NOTHING | ruleAction | LP ruleAction? (SEMI ruleAction?)* RP) ;
// Excludes a parenthesized query, which is parsed as a list of one action.
ruleAction
    : withClause? ((selectCore | valuesClause) queryTail? | insertStatement | updateStatement | deleteStatement)
    | notifyStatement
    ;
alterRule : K_RULE word K_ON name K_RENAME K_TO word ;
