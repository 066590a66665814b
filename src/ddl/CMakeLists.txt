aerolith_library(ddl DEPENDS aerolith_executor aerolith_extensions
  PCH executor
  SPLIT_AT indexes/ roles/ tables/
  COLD access/ alter_table/ extensions/ indexes/alter_index indexes/create_index indexes/drop_index
    indexes/exclusion_operators indexes/reindex objects/ publications/ roles/ sharding/
    subscriptions/ tables/
  HOT access/authorize access/check_access alter_table/altered_rows alter_table/change_journal alter_table/row_copy
    alter_table/table_copy alter_table/table_rewrite objects/large_object tables/filled_table tables/ledger_rows)
