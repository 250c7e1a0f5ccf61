import{a as o}from"./chunk-UD3UIALJ.js";function d({name:n}){return o("a",{class:"text mono",href:"/queues/"+encodeURIComponent(n)},n)}export{d as a};
