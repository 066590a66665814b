#include "features/support/databases/database_image.h"

#include "ddl/catalog/catalog_store.h"

namespace aerolith {

Status DatabaseImage::add_row(std::string_view key, std::string_view row) {
    const DescriptorKey parsed = TRY(parse_descriptor_key(key));
    if (parsed.object_class == ObjectClass::kSchema) {
        schemas.push_back(TRY(decode_schema(row)));
    } else if (parsed.object_class == ObjectClass::kRelation) {
        relations.push_back(TRY(decode_relation(row)));
    } else if (parsed.object_class == ObjectClass::kStatistics) {
        statistics.emplace(parsed.oid, row);
    } else {
        Status added = Error(SqlState::kDataCorrupted, "catalog row has an unknown object class");
        for_each_kind([&]<class Descriptor>(std::vector<Descriptor>& list) {
            if (static_cast<char>(parsed.object_class) != Descriptor::kClass) return;
            Result<Descriptor> decoded = decode_object<Descriptor>(row);
            if (decoded.ok()) list.push_back(std::move(*decoded));
            added = decoded.ok() ? Status() : Status(decoded.take_error());
        });
        return added;
    }
    return {};
}

std::set<Oid> DatabaseImage::remove_temporary() {
    std::set<Oid> removed;
    std::erase_if(schemas, [&](const SchemaDescriptor& schema) {
        return schema.name.starts_with(kTemporarySchema) && removed.insert(schema.oid).second;
    });
    const auto remove = [&]<class Descriptor>(std::vector<Descriptor>& list) {
        std::erase_if(list, [&](const Descriptor& each) {
            bool is_temporary = removed.contains(each.schema);
            if constexpr (AttachedDescriptor<Descriptor>)
                is_temporary |= removed.contains(each.table);
            if (!is_temporary) return false;
            removed.insert(each.oid);
            if constexpr (std::is_same_v<Descriptor, RelationDescriptor>)
                removed.insert({each.row_type, each.row_array});
            if constexpr (std::is_same_v<Descriptor, TypeDescriptor>) removed.insert(each.array);
            removed.erase(kInvalidOid);
            return true;
        });
    };
    remove(relations);
    for_each_kind(remove);
    return removed;
}

}  // namespace aerolith
