#pragma once

#include <tuple>

#include "catalog/cast_descriptor.h"
#include "catalog/collation_descriptor.h"
#include "catalog/conversion_descriptor.h"
#include "catalog/event_trigger_descriptor.h"
#include "catalog/foreign_descriptors.h"
#include "catalog/handler_descriptors.h"
#include "catalog/object_table.h"
#include "catalog/operator_descriptor.h"
#include "catalog/operator_family_descriptors.h"
#include "catalog/parameter_acl_descriptor.h"
#include "catalog/publication_descriptors.h"
#include "catalog/resource_group_descriptor.h"
#include "catalog/routine.h"
#include "catalog/statistics_descriptor.h"
#include "catalog/tablespace_descriptor.h"
#include "catalog/text_search_descriptors.h"
#include "catalog/transform_descriptor.h"
#include "catalog/type_descriptor.h"

namespace aerolith {

/// Expands X(object in memory, descriptor, alternative of StoredDescriptor) for each kind of catalog object that shares
/// the code for storage, DROP, RENAME, OWNER TO and COMMENT. docs/internals/adding-a-catalogue-object.md lists the
/// members that a descriptor defines.
#define AEROLITH_OBJECT_KINDS(X)                                                      \
    X(Routine, FunctionDescriptor, function_descriptor)                               \
    X(TypeDescriptor, TypeDescriptor, type_descriptor)                                \
    X(UserOperator, OperatorDescriptor, operator_descriptor)                          \
    X(CastDescriptor, CastDescriptor, cast_descriptor)                                \
    X(EventTriggerDescriptor, EventTriggerDescriptor, event_trigger_descriptor)       \
    X(ForeignWrapperDescriptor, ForeignWrapperDescriptor, foreign_wrapper_descriptor) \
    X(ForeignServerDescriptor, ForeignServerDescriptor, foreign_server_descriptor)    \
    X(UserMappingDescriptor, UserMappingDescriptor, user_mapping_descriptor)          \
    X(TablespaceDescriptor, TablespaceDescriptor, tablespace_descriptor)              \
    X(ResourceGroupDescriptor, ResourceGroupDescriptor, resource_group_descriptor)    \
    X(PublicationDescriptor, PublicationDescriptor, publication_descriptor)           \
    X(PublicationTableDescriptor, PublicationTableDescriptor, publication_table)      \
    X(PublicationSchemaDescriptor, PublicationSchemaDescriptor, publication_schema)   \
    X(OperatorFamilyDescriptor, OperatorFamilyDescriptor, operator_family_descriptor) \
    X(OperatorClassDescriptor, OperatorClassDescriptor, operator_class_descriptor)    \
    X(ConversionDescriptor, ConversionDescriptor, conversion_descriptor)              \
    X(ParameterAclDescriptor, ParameterAclDescriptor, parameter_acl_descriptor)       \
    X(AccessMethodDescriptor, AccessMethodDescriptor, access_method_descriptor)       \
    X(LanguageDescriptor, LanguageDescriptor, language_descriptor)                    \
    X(TransformDescriptor, TransformDescriptor, transform_descriptor)                 \
    X(TextParserDescriptor, TextParserDescriptor, text_parser_descriptor)             \
    X(TextTemplateDescriptor, TextTemplateDescriptor, text_template_descriptor)       \
    X(UserDictionary, DictionaryDescriptor, dictionary_descriptor)                    \
    X(ConfigurationDescriptor, ConfigurationDescriptor, configuration_descriptor)     \
    X(StatisticsDescriptor, StatisticsDescriptor, statistics_descriptor)              \
    X(CollationDescriptor, CollationDescriptor, collation_descriptor)

/// A tuple with the ObjectTable of each kind.
// NOLINTNEXTLINE(bugprone-macro-parentheses): Object is a type
#define AEROLITH_TABLE_OF(Object, Descriptor, stored) \
    std::declval<std::tuple<ObjectTable<Object>>>(),
using ObjectTables =
    decltype(std::tuple_cat(AEROLITH_OBJECT_KINDS(AEROLITH_TABLE_OF) std::tuple<>()));
#undef AEROLITH_TABLE_OF

template <class Descriptor>
concept ObjectDescriptor = requires {
    Descriptor::kClass;
};

/// An object that is dropped automatically with each schema or object in `dropped_with()`.
template <class Descriptor>
concept SubordinateDescriptor = requires(const Descriptor& object) {
    object.dropped_with();
};

/// An object that is dropped automatically with its `table`, and with each column in `table_columns()`.
template <class Descriptor>
concept AttachedDescriptor = requires(const Descriptor& object) {
    object.table_columns();
};

}  // namespace aerolith
