// Executable GraphQL documents (specification of October 2021, section 2). Every decision needs one token of
// lookahead. The validator rejects variables in constant values.
parser grammar GraphQlParser;

options { tokenVocab = GraphQlLexer; superClass = ParserBase; }

@parser::postinclude {
#include "parser/antlr/parser_base.h"
using aerolith::antlr_glue::ParserBase;
}

document : (operation | fragmentDefinition)+ EOF ;

operation : ((K_QUERY | K_MUTATION | K_SUBSCRIPTION) name? (LP variableDefinition+ RP)? directive*)? selectionSet ;

variableDefinition : DOLLAR name COLON typeReference (EQ value)? directive* ;

typeReference : (name | LB typeReference RB) BANG? ;

fragmentDefinition : K_FRAGMENT fragmentName typeCondition directive* selectionSet ;

typeCondition : K_ON name ;

selectionSet : LC (field | spread)+ RC ;

// With two names, the first is the alias.
field : name (COLON name)? (LP namedValue+ RP)? directive* selectionSet? ;

spread : SPREAD (fragmentName directive* | typeCondition? directive* selectionSet) ;

directive : AT name (LP namedValue+ RP)? ;

namedValue : name COLON value ;

value : DOLLAR name | INTEGER | FLOAT | STRING | BLOCK_STRING | name | LB value* RB | LC namedValue* RC ;

name : NAME | K_FALSE | K_FRAGMENT | K_MUTATION | K_NULL | K_ON | K_QUERY | K_SUBSCRIPTION | K_TRUE ;

fragmentName : NAME | K_FALSE | K_FRAGMENT | K_MUTATION | K_NULL | K_QUERY | K_SUBSCRIPTION | K_TRUE ;
