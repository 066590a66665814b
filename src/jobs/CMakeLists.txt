aerolith_library(jobs DEPENDS aerolith_txn
  PCH txn)
