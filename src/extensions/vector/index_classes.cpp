#include "extensions/vector/index_classes.h"

#include <cmath>

#include "catalog/vector_distance.h"
#include "common/bytes.h"
#include "extensions/vector/code_distances.h"
#include "extensions/vector/embedding.h"
#include "types/bits/bits.h"

namespace aerolith::embedding {
namespace {

void pad_code(std::string& code, std::size_t block) {
    code.resize((code.size() + block - 1) / block * block);
}

/// The squared Euclidean distance of two unit vectors is twice their cosine distance.
template <bool to_unit_length>
bool encode_embedding(std::string_view stored, std::size_t dimensions, std::string& code) {
    Embedding value(stored);
    if (value.dimensions != dimensions) return false;
    if constexpr (to_unit_length) {
        float squares = 0;
        for (const float element : value.values) squares += element * element;
        if (squares == 0 || std::isinf(squares)) return false;
        const float length = std::sqrt(squares);
        for (float& element : value.values) element /= length;
    }
    if (value.kind != Kind::kSparse) {
        code.assign(reinterpret_cast<const char*>(value.values.data()), dimensions * sizeof(float));
        pad_code(code, kDenseCodeBlock);
        return true;
    }
    code.clear();
    for (std::size_t i = 0; i < value.values.size(); ++i) {
        append_little(code, value.indexes[i]);
        append_little(code, value.values[i]);
    }
    return true;
}

bool encode_bits(std::string_view stored, std::size_t dimensions, std::string& code) {
    const Bits value = Bits::load(stored);
    code = value.bytes();
    pad_code(code, kBitCodeBlock);
    return value.size() == dimensions;
}

struct IndexClass {
    std::string_view name, type;  // an empty type stands for bit
    VectorDistance distance;
};

// The limits on the dimensions are pgvector's, so that every index definition is portable.
constexpr std::int32_t kFloats = 2'000, kHalves = 4'000, kBits = 64'000, kAny = INT32_MAX;
constexpr auto kPlain = encode_embedding<false>, kUnit = encode_embedding<true>;

// clang-format off
constexpr IndexClass kIndexClasses[] = {
    {"vector_l2_ops", "vector", {"l2_distance", kFloats, kPlain, dense_l2_squared, VectorMetric::kEuclidean}},
    {"vector_ip_ops", "vector", {"vector_negative_inner_product", kFloats, kPlain, dense_negative_product, VectorMetric::kInnerProduct}},
    {"vector_cosine_ops", "vector", {"cosine_distance", kFloats, kUnit, dense_l2_squared, VectorMetric::kCosine}},
    {"vector_l1_ops", "vector", {"l1_distance", kFloats, kPlain, dense_l1}},
    {"halfvec_l2_ops", "halfvec", {"l2_distance", kHalves, kPlain, dense_l2_squared, VectorMetric::kEuclidean}},
    {"halfvec_ip_ops", "halfvec", {"halfvec_negative_inner_product", kHalves, kPlain, dense_negative_product, VectorMetric::kInnerProduct}},
    {"halfvec_cosine_ops", "halfvec", {"cosine_distance", kHalves, kUnit, dense_l2_squared, VectorMetric::kCosine}},
    {"halfvec_l1_ops", "halfvec", {"l1_distance", kHalves, kPlain, dense_l1}},
    {"sparsevec_l2_ops", "sparsevec", {"l2_distance", kAny, kPlain, sparse_l2_squared}},
    {"sparsevec_ip_ops", "sparsevec", {"sparsevec_negative_inner_product", kAny, kPlain, sparse_negative_product}},
    {"sparsevec_cosine_ops", "sparsevec", {"cosine_distance", kAny, kUnit, sparse_l2_squared}},
    {"sparsevec_l1_ops", "sparsevec", {"l1_distance", kAny, kPlain, sparse_l1}},
    {"bit_hamming_ops", "", {"hamming_distance", kBits, encode_bits, bits_hamming, VectorMetric::kHamming}},
    {"bit_jaccard_ops", "", {"jaccard_distance", kBits, encode_bits, bits_jaccard}},
};
// clang-format on

}  // namespace

void add_index_classes(std::vector<OperatorClass>& classes) {
    constexpr Oid kBitType = 1560;
    for (const std::string_view method : {"hnsw", "ivfflat"}) {
        for (const IndexClass& each : kIndexClasses) {
            if (method == "ivfflat" && each.distance.metric == VectorMetric::kOther) continue;
            OperatorClass& added = classes.emplace_back();
            added.name = each.name;
            added.type = each.type.empty() ? kBitType : kInvalidOid;
            added.native_type = each.type;
            added.is_default = method == "ivfflat" && each.name == "vector_l2_ops";
            added.method = method;
            added.distance = &each.distance;
        }
    }
}

}  // namespace aerolith::embedding
