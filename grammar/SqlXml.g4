// The SQL/XML functions with special syntax. Without parentheses, their names are column names.
parser grammar SqlXml;

xmlFunction
    : K_XMLCONCAT (LP exprList RP)?
    | K_XMLELEMENT (LP K_NAME colLabel (COMMA exprList)? RP)?
    | (K_XMLATTRIBUTES | K_XMLFOREST | K_XMLNAMESPACES) (LP xmlItem (COMMA xmlItem)* RP)?
    | K_XMLEXISTS (LP primary xmlPassing RP)?
    | K_XMLPARSE (LP (K_DOCUMENT | K_CONTENT) expr ((K_PRESERVE | K_STRIP) K_WHITESPACE)? RP)?
    | K_XMLPI (LP K_NAME colLabel (COMMA expr)? RP)?
    // NO VALUE is read as the column name NO followed by VALUE.
    | K_XMLROOT (LP expr COMMA K_VERSION expr K_VALUE? (COMMA K_STANDALONE (K_YES | K_NO K_VALUE?))? RP)?
    // INDENT is not a keyword in PostgreSQL 15.
    | K_XMLSERIALIZE (LP (K_DOCUMENT | K_CONTENT) expr K_AS typeName (K_NO? IDENT)? RP)?
    | K_XMLTABLE (LP primary (COMMA primary)? xmlPassing K_COLUMNS xmlColumn (COMMA xmlColumn)* RP)?
    ;

xmlItem : K_DEFAULT expr | expr (K_AS colLabel)? ;
// Needs two tokens of lookahead, because BY can be a column name.
xmlPassing : K_PASSING (K_BY (K_REF | K_VALUE))? primary (K_BY (K_REF | K_VALUE))? ;
xmlColumn : colId (K_FOR K_ORDINALITY | typeName xmlColumnOption*) ;
xmlColumnOption : (K_PATH | K_DEFAULT | IDENT) restrictedExpr | K_NOT? K_NULL ;
