import{a as o}from"./chunk-ZSC3YYJK.js";function d({name:n}){return o("a",{class:"text mono",href:"/queues/"+encodeURIComponent(n)},n)}export{d as a};
