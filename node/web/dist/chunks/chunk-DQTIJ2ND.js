import{a as n}from"./chunk-7ZS5MDRL.js";var o=e=>"note of "+e.id,s=(e="")=>e.split(`
`).filter(t=>!t.includes("belfry secret set")).join(`
`);function N(e){let t=s(e.note);t&&sessionStorage.setItem(o(e),JSON.stringify({version:e.version,text:t}))}function g({f:e}){let t=JSON.parse(sessionStorage.getItem(o(e))??"null");return t?.version===e.version?n("p",{class:"sheet pad note warning",role:"alert"},"When version ",e.version," was saved: ",t.text,"."):null}export{s as a,N as b,g as c};
