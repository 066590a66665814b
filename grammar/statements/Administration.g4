parser grammar Administration;

// What operators do to a cluster; none of it is PostgreSQL's. The tree builder knows the words.
alterNode : K_NODE INTEGER ((K_SET | K_RESET) optionList | K_END? (IDENT | K_RESUME)) ;
alterShard
    : K_SHARD INTEGER ( IDENT K_TO K_NODE INTEGER
                      | K_MOVE K_REPLICA K_FROM K_NODE INTEGER K_TO K_NODE INTEGER )
    ;
alterCluster : K_CLUSTER K_SET word (K_TO | EQ) word ;
