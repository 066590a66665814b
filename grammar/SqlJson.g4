// The SQL/JSON functions with special syntax. Without parentheses, their names are column names.
parser grammar SqlJson;

jsonFunction
    : K_JSON_EXISTS (LP jsonInput COMMA expr jsonPassing? jsonBehavior* RP)?
    | (K_JSON_QUERY | K_JSON_VALUE)
      (LP jsonInput COMMA expr jsonPassing? jsonReturning? jsonShape* jsonBehavior* RP)?
    | K_JSON_TABLE (LP jsonInput COMMA expr (K_AS colId)? jsonPassing? jsonColumns jsonBehavior* RP)?
    | K_JSON_OBJECT (LP (jsonMember (COMMA jsonMember)*)? jsonMaking* jsonReturning? RP)?
    | K_JSON_OBJECTAGG (LP jsonMember jsonMaking* jsonReturning? RP jsonOver)?
    | K_JSON_ARRAY (LP (nestedQuery jsonFormat? | (jsonInput (COMMA jsonInput)*)? jsonMaking*) jsonReturning? RP)?
    | K_JSON_ARRAYAGG (LP jsonInput sortClause? jsonMaking* jsonReturning? RP jsonOver)?
    | K_JSON_SCALAR (LP expr RP)?
    | K_JSON_SERIALIZE (LP jsonInput jsonReturning? RP)?
    | JSON_LA LP jsonInput jsonMaking* RP
    ;

jsonInput : expr jsonFormat? ;
jsonFormat : FORMAT_LA K_JSON (K_ENCODING colLabel)? ;
jsonMember : expr ((COLON | K_VALUE) jsonInput)? ;
jsonPassing : K_PASSING jsonInput K_AS colLabel (COMMA jsonInput K_AS colLabel)* ;
jsonReturning : K_RETURNING typeName jsonFormat? ;
jsonShape
    : (K_WITH (K_CONDITIONAL | K_UNCONDITIONAL)? | K_WITHOUT) K_ARRAY? K_WRAPPER
    | (K_KEEP | K_OMIT) K_QUOTES (K_ON K_SCALAR K_STRING)?
    ;
jsonBehavior
    : (K_ERROR | K_NULL | K_TRUE | K_FALSE | K_UNKNOWN | K_EMPTY (K_ARRAY | K_OBJECT)? | K_DEFAULT expr)
      K_ON (K_EMPTY | K_ERROR)
    ;
jsonMaking
    : (K_NULL | K_ABSENT) K_ON K_NULL
    | (K_WITH | K_WITHOUT) K_UNIQUE K_KEYS?
    ;
jsonOver : (K_FILTER LP K_WHERE expr RP)? (K_OVER (colId | windowSpec))? ;

jsonColumns : K_COLUMNS LP jsonColumn (COMMA jsonColumn)* RP ;
jsonColumn
    : K_NESTED K_PATH? STRING (K_AS colId)? jsonColumns
    | colId
      ( K_FOR K_ORDINALITY
      | typeName jsonFormat? K_EXISTS? (K_PATH STRING)? jsonShape* jsonBehavior*
      )
    ;
