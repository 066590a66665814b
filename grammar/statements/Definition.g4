parser grammar Definition;

// Aggregates, operators and casts. Only the token after an aggregate's first list shows whether it is a parameter list.
createAggregate : (K_OR K_REPLACE)? K_AGGREGATE functionName functionParameters? definition ;
createOperator : K_OPERATOR anyOperator definition ;
createCast
    : K_CAST castTypes (K_WITH K_FUNCTION functionReference | K_WITHOUT K_FUNCTION | K_WITH K_INOUT)
      (K_AS (K_ASSIGNMENT | K_IMPLICIT))?
    ;

definition : LP definitionItem (COMMA definitionItem)* RP ;
definitionItem
    : colLabel (EQ (signedNumber | STRING | typeName | anyOperator | qualifiedOperator | K_NONE | K_TRUE | K_FALSE | K_ANY | K_ON | K_DEFAULT))?
    ;

alterAggregate
    : K_AGGREGATE functionReference (K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word)
    ;
alterOperator : K_OPERATOR operatorReference (K_OWNER K_TO roleSpec | K_SET K_SCHEMA word | K_SET definition) ;

dropOperators : K_OPERATOR ifExists? operatorReference (COMMA operatorReference)* dropBehavior? ;
dropCast : K_CAST ifExists? castTypes dropBehavior? ;

createTransform
    : (K_OR K_REPLACE)? K_TRANSFORM K_FOR typeName K_LANGUAGE word LP transformFunction (COMMA transformFunction)? RP
    ;
transformFunction : (K_FROM | K_TO) K_SQL K_WITH K_FUNCTION functionReference ;
dropTransform : K_TRANSFORM ifExists? K_FOR typeName K_LANGUAGE word dropBehavior? ;

operatorReference : anyOperator LP (typeName | K_NONE) (COMMA (typeName | K_NONE))? RP ;
castTypes : LP typeName K_AS typeName RP ;
