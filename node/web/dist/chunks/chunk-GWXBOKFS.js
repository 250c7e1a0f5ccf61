var k=t=>t.replace(/^(.*)\n+$/,"$1");export{k as a};
