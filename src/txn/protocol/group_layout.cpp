#include "txn/protocol/group_layout.h"

#include "cluster/shards/group_directory.h"
#include "storage/log/log_store.h"

namespace aerolith {

std::vector<GroupId> GroupLayout::groups() const {
    const auto read = store ? GroupDirectory::cached(*store) : std::make_shared<const GroupDirectory>();
    if (!read.ok()) stop_node(read.error());
    const GroupDirectory* directory = read->get();
    std::vector<GroupId> all;
    for (GroupId group = kFirstCommitGroup;
         group < kFirstCommitGroup + count || directory->find(group); ++group)
        if (!directory->has_ended(group)) all.push_back(group);
    return all;
}

}  // namespace aerolith
