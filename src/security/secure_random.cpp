#include "security/secure_random.h"

#include <openssl/rand.h>

#include "common/assert.h"
#include "security/digest.h"

namespace aerolith {

std::string secure_random_bytes(std::size_t count) {
    std::string bytes(count, '\0');
    ASSERT(RAND_bytes(octets(bytes), static_cast<int>(count)) == 1);
    return bytes;
}

}  // namespace aerolith
