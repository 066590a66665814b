parser grammar Routine;

createRoutine
    : (K_OR K_REPLACE)? (K_FUNCTION | K_PROCEDURE) functionName LP (routineParameter (COMMA routineParameter)*)? RP
      (K_RETURNS (K_TABLE LP resultColumn (COMMA resultColumn)* RP | routineType))? routineOption* routineBody?
    ;
routineParameter : (parameterMode parameterName? | parameterName parameterMode?)? routineType ((K_DEFAULT | EQ) expr)? ;
// Excludes keywords that start a type: "character varying" is a type, not a name followed by a type.
parameterName
    : IDENT | kwUnreserved | kwUnreservedAs | K_ESCAPE | kwColumnFunction
    | kwTypeFunction | kwTypeFunctionBare | kwTypeFunctionAs | JSON_LA | FORMAT_LA
    ;
resultColumn : word routineType ;
routineType : typeName (PERCENT K_TYPE)? ;

routineOption
    : K_AS STRING (COMMA STRING)?
    | K_LANGUAGE (word | STRING)
    | K_TRANSFORM K_FOR K_TYPE typeName (COMMA K_FOR K_TYPE typeName)*
    | K_WINDOW
    | K_IMMUTABLE | K_STABLE | K_VOLATILE
    | K_NOT? K_LEAKPROOF
    | K_CALLED K_ON K_NULL K_INPUT
    | K_RETURNS K_NULL K_ON K_NULL K_INPUT
    | K_STRICT
    | K_EXTERNAL? K_SECURITY (K_INVOKER | K_DEFINER)
    | (K_COST | K_ROWS) signedNumber
    | K_SUPPORT name
    | K_PARALLEL word
    | K_SET settingClause
    | K_RESET (K_ALL | settingName)
    ;

// SQL-standard function bodies, which are parsed when the function is created.
routineBody : K_RETURN expr | K_BEGIN K_ATOMIC SEMI* (atomicStatement SEMI+)* K_END ;
atomicStatement : queryStatement | K_RETURN expr ;

alterRoutine
    : (K_FUNCTION | K_PROCEDURE | K_ROUTINE | K_MODEL) functionReference
      ( K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word | dependsOnExtension
      | routineOption+ K_RESTRICT? )
    ;
