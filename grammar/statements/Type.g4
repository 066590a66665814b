parser grammar Type;

createType
    : K_TYPE name
      ( K_AS K_ENUM LP (STRING (COMMA STRING)*)? RP | K_AS LP (typeAttribute (COMMA typeAttribute)*)? RP
      | K_AS K_RANGE definition | definition )?
    ;
typeAttribute : colId typeName (K_COLLATE name)? ;
createDomain : K_DOMAIN name K_AS? typeName columnConstraint* ;

alterType
    : K_TYPE name
      ( K_ADD K_VALUE ifNotExists? STRING ((K_BEFORE | K_AFTER) STRING)?
      | K_RENAME (K_TO word | K_VALUE STRING K_TO STRING | K_ATTRIBUTE colId K_TO colId dropBehavior?)
      | K_OWNER K_TO roleSpec
      | K_SET K_SCHEMA word
      | attributeAction (COMMA attributeAction)*
      | K_SET LP anyTokens RP )
    ;
attributeAction
    : K_ADD K_ATTRIBUTE typeAttribute dropBehavior?
    | K_DROP K_ATTRIBUTE ifExists? colId dropBehavior?
    | K_ALTER K_ATTRIBUTE colId (K_SET K_DATA)? K_TYPE typeName (K_COLLATE name)? dropBehavior?
    ;
// ADD NOT NULL has no column name, unlike a table constraint, so the tokens after it decide.
alterDomain
    : K_DOMAIN name
      ( K_SET K_DEFAULT expr | K_DROP K_DEFAULT | (K_SET | K_DROP) K_NOT K_NULL
      | K_ADD (tableConstraint | (K_CONSTRAINT word)? K_NOT K_NULL)
      | K_DROP K_CONSTRAINT ifExists? word dropBehavior? | K_VALIDATE K_CONSTRAINT word
      | K_RENAME (K_TO word | K_CONSTRAINT word K_TO word) | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word )
    ;
