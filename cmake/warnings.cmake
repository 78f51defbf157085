# warnings.cmake: VECEXT_WARNINGS, the warning options of all our targets.
#
# A newer compiler has new warnings, and they must not stop a user's build. So they are errors only
# in a build directory that was first configured with WERROR=yes, as CI's are.
set(VECEXT_WERROR "$ENV{WERROR}" CACHE BOOL "Treat warnings as errors")
set(VECEXT_WARNINGS -Wall -Wextra)
if(VECEXT_WERROR)
  list(APPEND VECEXT_WARNINGS -Werror)
endif()
