// Ask again under a new address. A reload would keep the scroll position, and not go to the section that the fragment names.
setTimeout(() => {
  const address = new URL(location.href);
  address.searchParams.set("tries", Number(address.searchParams.get("tries")) + 1 || 1);
  location.replace(address);
}, 2000);
