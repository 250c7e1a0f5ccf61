import{a as n}from"./chunk-UD3UIALJ.js";var s=e=>"note of "+e.id;function r({note:e="",secret_note:t=""}={}){let o=new Set(t.split(`
`));return e.split(`
`).filter(i=>!o.has(i)).join(`
`)}function N(e){let t=r(e).replace("retry it with keep_steps","rerun it and keep the finished steps");t&&sessionStorage.setItem(s(e),JSON.stringify({version:e.version,text:t}))}function k({f:e}){let t=JSON.parse(sessionStorage.getItem(s(e))??"null");return t?.version===e.version?n("p",{class:"sheet pad note warning",role:"alert"},"When version ",e.version," was saved: ",t.text,"."):null}export{r as a,N as b,k as c};
