parser grammar Administration;

// Cluster administration statements, which PostgreSQL does not have. The tree builder checks the identifiers.
alterNode : K_NODE INTEGER ((K_SET | K_RESET) optionList | K_END? (IDENT | K_RESUME)) ;
alterShard
    : K_SHARD INTEGER ( IDENT K_TO K_NODE INTEGER
                      | K_MOVE K_REPLICA K_FROM K_NODE INTEGER K_TO K_NODE INTEGER )
    ;
alterCluster : K_CLUSTER K_SET word (K_TO | EQ) word ;
