parser grammar Model;

// CREATE MODEL, which PostgreSQL does not have, in the syntax of BigQuery ML. The other statements treat a model as a
// routine. TRANSFORM is recognized only to be rejected.
createModel
    : (K_OR K_REPLACE)? K_MODEL ifNotExists? name (K_TRANSFORM LP target (COMMA target)* RP)?
      ((K_OPTIONS | K_WITH) modelOptions)? K_AS query
    ;
modelOptions : LP modelOption (COMMA modelOption)* RP ;
modelOption : colLabel EQ (optionValue | LB optionWord (COMMA optionWord)* RB) ;
