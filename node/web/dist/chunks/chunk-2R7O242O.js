import{a as n}from"./chunk-LB4CDIW4.js";var o=e=>"note of "+e.id;function r({note:e="",secret_note:t=""}={}){let s=new Set(t.split(`
`));return e.split(`
`).filter(i=>!s.has(i)).join(`
`)}function x(e){let t=r(e);t&&sessionStorage.setItem(o(e),JSON.stringify({version:e.version,text:t}))}function h({f:e}){let t=JSON.parse(sessionStorage.getItem(o(e))??"null");return t?.version===e.version?n("p",{class:"sheet pad note warning",role:"alert"},"When version ",e.version," was saved: ",t.text,"."):null}export{r as a,x as b,h as c};
