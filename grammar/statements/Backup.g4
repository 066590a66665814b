parser grammar Backup;

// Backup statements, which PostgreSQL does not have. SHOW BACKUPS IN is parsed as a showStatement.
backupStatement
    : (K_BACKUP backupScope K_TO | K_RESTORE backupScope K_FROM | K_VERIFY K_BACKUP K_IN) STRING withOptions?
    ;
backupScope : K_CLUSTER | K_DATABASE colIdList | K_TABLE tableAs (COMMA tableAs)* ;
tableAs : name (K_AS colId)? ;

undropStatement : K_UNDROP K_TABLE tableAs ;
