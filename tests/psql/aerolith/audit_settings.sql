-- The pgaudit settings that choose the form of records.
CREATE TABLE audited (k int);
CREATE ROLE audited;
ALTER ROLE audited SET pgaudit.log_parameter = true;
ALTER ROLE audited SET pgaudit.log_relation = off;
ALTER ROLE audited SET pgaudit.log_statement_once = on;
SET pgaudit.log_rows = on;
SET pgaudit.log = write;
SET pgaudit.log_level = notice;
INSERT INTO audited VALUES (1);
SET pgaudit.log_client = on;
INSERT INTO audited VALUES (2);
SELECT DISTINCT object_name FROM aerolith.audit_log WHERE command = 'SET' AND detail = 'on' ORDER BY 1;
DROP TABLE audited;
DROP ROLE audited;
