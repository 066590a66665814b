parser grammar Unsupported;

unsupportedStatement : K_LOAD anyTokens ;

// Matches up to the end of the statement. A semicolon inside parentheses or BEGIN ATOMIC ... END does not end it.
anyTokens : (~(LP | RP | SEMI | K_ATOMIC | BAD) | LP anyTokens (SEMI anyTokens)* RP | K_ATOMIC atomicBody)* ;
atomicBody : (~(K_END | K_CASE | BAD) | K_CASE atomicBody)* K_END ;
