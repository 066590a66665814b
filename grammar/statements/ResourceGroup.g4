parser grammar ResourceGroup;

createResourceGroup : K_RESOURCE K_GROUP ifNotExists? (word | K_DEFAULT) (K_WITH? optionList)? ;
alterResourceGroup
    : K_RESOURCE K_GROUP ifExists? (word | K_DEFAULT) (K_RENAME K_TO word | (K_SET | K_RESET | K_WITH) optionList)
    ;
dropResourceGroup : K_RESOURCE K_GROUP ifExists? (word | K_DEFAULT) ;
resourceGroupClause : K_RESOURCE K_GROUP EQ? (word | K_DEFAULT) ;
