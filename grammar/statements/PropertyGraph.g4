// SQL/PGQ (SQL:2023 part 16): property graphs and GRAPH_TABLE.
parser grammar PropertyGraph;

createPropertyGraph : (K_OR K_REPLACE)? persistence? K_PROPERTY K_GRAPH ifNotExists? name graphTables* ;
alterPropertyGraph
    : K_PROPERTY K_GRAPH ifExists? name
      ( graphRelationAction
      | K_ADD graphTables (K_ADD? graphTables)*
      | K_DROP graphElementKind K_TABLES columnList dropBehavior?
      | K_ALTER graphElementKind K_TABLE colId graphLabelAction )
    ;
// The forms of alterRelationAction that apply to a graph.
graphRelationAction : K_RENAME K_TO word | K_SET K_SCHEMA word | K_OWNER K_TO roleSpec ;
graphLabelAction
    : (K_ADD graphLabelClause)+
    | K_DROP K_LABEL colId dropBehavior?
    | K_ALTER K_LABEL colId (K_ADD graphProperties | K_DROP K_PROPERTIES columnList dropBehavior?)
    ;

// The item of FROM as which a graph is stored and dumped.
graphDefinition : PROPERTY_LA K_GRAPH LP graphTables* RP ;

graphTables : graphElementKind K_TABLES LP graphElementTable (COMMA graphElementTable)* RP ;
graphElementKind : K_VERTEX | K_NODE | K_EDGE | K_RELATIONSHIP ;
graphElementTable
    : name (K_AS colId)? (K_KEY columnList)? (K_SOURCE graphEndpoint K_DESTINATION graphEndpoint)?
      graphProperties? graphLabelClause*
    ;
// Needs two tokens of lookahead, because KEY can be the name of a table.
graphEndpoint : K_KEY columnList K_REFERENCES colId columnList? | colId ;
graphLabelClause : (K_LABEL colId | K_DEFAULT K_LABEL) graphProperties? ;
// IDENT is ARE.
graphProperties
    : K_NO K_PROPERTIES
    | K_PROPERTIES (IDENT? K_ALL K_COLUMNS (K_EXCEPT columnList)? | LP target (COMMA target)* RP)
    ;

graphTable
    : GRAPH_TABLE_LA LP name K_MATCH graphPath (COMMA graphPath)* (K_WHERE expr)?
      K_COLUMNS LP target (COMMA target)* RP RP
    ;
// The lexer splits and joins the characters of arrows and quantifiers by the rules for operators: <- is two tokens, and
// ->* is one. So paths and label expressions are flat here, and the builder reads their characters.
graphPath
    : graphWord* (EQ graphWord*)?
      (MINUS | LT | GT | STAR | PLUS | SLASH | OP | graphParentheses | graphBrackets | graphBounds)+
    ;
graphWord : colId | K_ANY | K_ALL | K_GROUP | INTEGER ;
// Needs two tokens of lookahead, because both a path and a vertex pattern can begin with a name.
graphParentheses : LP (graphFiller | graphPath (K_WHERE expr)?) RP ;
graphBrackets : LB graphFiller RB ;
graphBounds : LBRACE (INTEGER (COMMA INTEGER?)? | COMMA INTEGER?) RBRACE ;
graphFiller : colId? ((K_IS | COLON) graphLabels)? (K_WHERE expr)? ;
graphLabels : graphLabel? ((OP | PERCENT) graphLabel?)* ;
graphLabel : colId | LP graphLabels RP ;
