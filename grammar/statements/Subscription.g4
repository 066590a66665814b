parser grammar Subscription;

createSubscription : K_SUBSCRIPTION colId K_CONNECTION STRING K_PUBLICATION colIdList (K_WITH definition)? ;
alterSubscription
    : K_SUBSCRIPTION colId
      ( K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_CONNECTION STRING | K_ENABLE | K_DISABLE | K_SKIP definition
      | K_REFRESH K_SEQUENCES | K_SET (definition | K_PUBLICATION colIdList (K_WITH definition)?)
      | ((K_ADD | K_DROP) K_PUBLICATION colIdList | K_REFRESH K_PUBLICATION) (K_WITH definition)? )
    ;
dropSubscription : K_SUBSCRIPTION ifExists? colId dropBehavior? ;
