parser grammar Merge;

mergeStatement : K_MERGE K_INTO relation dmlAlias? K_USING tableRef K_ON expr mergeWhen+ returningClause? ;
// The builder rejects an action that does not suit the kind of clause.
mergeWhen
    : K_WHEN (K_MATCHED | K_NOT K_MATCHED (K_BY (K_SOURCE | K_TARGET))?) mergeCondition?
      K_THEN (K_INSERT mergeRow | K_UPDATE K_SET assignment (COMMA assignment)* | K_DELETE | K_DO K_NOTHING)
    ;
mergeCondition : K_AND expr ;
mergeRow
    : K_DEFAULT K_VALUES
    | (LP assignmentTarget (COMMA assignmentTarget)* RP)? overriding? K_VALUES valuesRow
    ;
