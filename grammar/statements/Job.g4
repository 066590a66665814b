parser grammar Job;

// Job control statements, which PostgreSQL does not have.
jobStatement : (K_PAUSE | K_RESUME | K_CANCEL) K_JOB (INTEGER | NUMERIC | colId) ;

dropChangefeed : K_CHANGEFEED colId ;
