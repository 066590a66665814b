parser grammar OperatorClass;

createOperatorClass
    : K_OPERATOR K_CLASS name K_DEFAULT? K_FOR K_TYPE typeName K_USING colId (K_FAMILY name)?
      K_AS familyItem (COMMA familyItem)*
    ;
createOperatorFamily : K_OPERATOR K_FAMILY name K_USING colId ;
alterOperatorClass
    : K_OPERATOR (K_CLASS | K_FAMILY) name K_USING colId
      ( K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word | K_ADD familyItem (COMMA familyItem)*
      | K_DROP droppedFamilyItem (COMMA droppedFamilyItem)* )
    ;
dropOperatorClass : K_OPERATOR (K_CLASS | K_FAMILY) ifExists? name K_USING colId dropBehavior? ;

familyItem
    : K_OPERATOR INTEGER anyOperator operandTypes? (K_FOR (K_SEARCH | K_ORDER K_BY name))? K_RECHECK?
    | K_FUNCTION INTEGER operandTypes? functionReference
    | K_STORAGE typeName
    ;
droppedFamilyItem : (K_OPERATOR | K_FUNCTION) INTEGER operandTypes ;
operandTypes : LP typeName (COMMA typeName)? RP ;
