parser grammar Job;

// None of it is PostgreSQL's.
jobStatement : (K_PAUSE | K_RESUME | K_CANCEL) K_JOB (INTEGER | NUMERIC) ;
