# Deterministic simulation: `sim <first seed> <count>`; one seed replays one run exactly.
add_executable(sim sim_main.cpp sim_disk.cpp sim_scheduler.cpp workload.cpp history_checker.cpp)
target_include_directories(sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(sim PRIVATE aerolith_txn)
add_test(NAME sim COMMAND sim 1 200)
add_executable(log_sim log_sim_main.cpp sim_disk.cpp)
target_include_directories(log_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(log_sim PRIVATE aerolith_storage)
add_test(NAME sim.log COMMAND log_sim)
# Groups of consensus cores: `raft_sim <first seed> <count>`.
add_executable(raft_sim raft/raft_sim_main.cpp raft/raft_story.cpp raft/raft_host.cpp
               raft/raft_disk.cpp raft/raft_checker.cpp sim_network.cpp sim_scheduler.cpp)
target_include_directories(raft_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(raft_sim PRIVATE aerolith_cluster)
add_test(NAME sim.raft COMMAND raft_sim 1 2000)
add_test(NAME sim.raft.guards COMMAND raft_sim --guards 3000)
# Replicas, each with a log and a store: `replica_sim <first seed> <count>`.
add_executable(replica_sim replica/replica_sim_main.cpp replica/replica_story.cpp replica/replica_node.cpp
               sim_disk.cpp sim_network.cpp sim_scheduler.cpp)
target_include_directories(replica_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(replica_sim PRIVATE aerolith_cluster)
add_test(NAME sim.replica COMMAND replica_sim 1 500)
add_test(NAME sim.replica.reads COMMAND replica_sim --reads 1000)
# Nodes with several groups each: `groups_sim <first seed> <count>`.
add_executable(groups_sim replica/groups_sim_main.cpp replica/groups_story.cpp replica/replica_story.cpp
               replica/replica_node.cpp sim_disk.cpp sim_network.cpp sim_scheduler.cpp)
target_include_directories(groups_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(groups_sim PRIVATE aerolith_cluster)
add_test(NAME sim.groups COMMAND groups_sim 1 500)
# A member that joins late knows a voter of old only, who confirms after the quorum.
add_test(NAME sim.groups.late COMMAND groups_sim 5000108 1)
# Transactions of several nodes over such replicas: `transaction_sim <first seed> <count>`.
add_executable(transaction_sim transactions/transaction_sim_main.cpp transactions/transaction_story.cpp
               transactions/transaction_node.cpp transactions/list_session.cpp replica/replica_story.cpp
               replica/replica_node.cpp sim_peers.cpp sim_disk.cpp sim_network.cpp sim_scheduler.cpp)
target_include_directories(transaction_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(transaction_sim PRIVATE aerolith_txn history)
add_test(NAME sim.transactions COMMAND transaction_sim 1 200)
# Replicas of which one lies: `lies_sim <first seed> <count>`.
add_executable(lies_sim replica/lies_sim_main.cpp replica/lying_story.cpp replica/liar.cpp replica/replica_story.cpp
               replica/replica_node.cpp sim_disk.cpp sim_network.cpp sim_scheduler.cpp)
target_include_directories(lies_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(lies_sim PRIVATE aerolith_cluster)
add_test(NAME sim.lies COMMAND lies_sim 1 600)
add_test(NAME sim.lies.guards COMMAND lies_sim --guards 20000)
# Nodes that sign digests of their rows: `digests_sim <first seed> <count>`.
add_executable(digests_sim replica/digests_sim_main.cpp replica/digest_story.cpp replica/replica_story.cpp
               replica/replica_node.cpp sim_disk.cpp sim_network.cpp sim_scheduler.cpp)
target_include_directories(digests_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(digests_sim PRIVATE aerolith_cluster)
add_test(NAME sim.digests COMMAND digests_sim 1 400)
# Documents with their index and their pieces: `documents_sim <first seed> <count>`.
add_executable(documents_sim documents/documents_sim_main.cpp documents/document_session.cpp sim_disk.cpp sim_scheduler.cpp)
target_include_directories(documents_sim PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(documents_sim PRIVATE aerolith_executor)
add_test(NAME sim.documents COMMAND documents_sim 1 24 2)
